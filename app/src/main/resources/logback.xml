<configuration>
  <!-- For short commands. They print their errors themselves, as one line each. -->
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level %logger{0}: %msg %kvp%n%ex{short}</pattern></encoder>
  </appender>
  <!-- A server among these commands also logs, for example that it cannot read a renewed certificate. -->
  <logger name="io.sealift" level="${sealift.log.level:-ERROR}"/>
  <!-- A restore starts a stopped cluster's broker. It logs an error if it registers before the election, and retries. -->
  <logger name="kafka.server.ControllerApis" level="OFF"/>
  <!-- Vert.x logs an error when the other side closes a connection, as the benchmarks do on purpose. -->
  <logger name="io.vertx.core.net.impl.VertxConnection" level="OFF"/>
  <root level="ERROR"><appender-ref ref="errors"/></root>
</configuration>
