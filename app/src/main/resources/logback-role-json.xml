<included>
  <!-- The fields are listed in docs/reference/audit-and-traces.md; messages are constant, so there are no arguments to fill in. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="io.sealift.app.run.PrintableJsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withArguments>false</withArguments>
    </encoder>
  </appender>
</included>
