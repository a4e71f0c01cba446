<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg %kvp%n</pattern></encoder>
  </appender>
  <appender name="ERRORS" class="io.sealift.system.log.ErrorAppender"/>
  <root level="WARN"><appender-ref ref="CONSOLE"/><appender-ref ref="ERRORS"/></root>
  <logger name="io.sealift" level="INFO"/>
  <!-- As in the roles' own settings: it logs an error for each client that disconnects early. -->
  <logger name="io.vertx.core.net.impl.VertxConnection" level="OFF"/>
</configuration>
