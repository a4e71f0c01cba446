<configuration>
  <!-- A cluster in one process writes to its own directory. -->
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${sealift.logs}/sealift.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${sealift.logs}/sealift.%d{yyyy-MM-dd}.%i.log.gz</fileNamePattern>
      <maxFileSize>20MB</maxFileSize>
      <maxHistory>14</maxHistory>
      <totalSizeCap>500MB</totalSizeCap>
    </rollingPolicy>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{40} %replace(%msg %kvp %mdc){'[\x00-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]', '?'}%n</pattern></encoder>
  </appender>
  <!-- What ends or stops the cluster is said on the standard error as well: the log's disk may be full. -->
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>sealift: %msg %kvp%n%nopex</pattern></encoder>
  </appender>
  <logger name="io.sealift.app.broker.EmbeddedKafka"><appender-ref ref="errors"/></logger>
  <logger name="org.apache.kafka" level="WARN"/>
  <logger name="kafka" level="WARN"/>
  <logger name="state.change.logger" level="WARN"/>
  <!-- Logs a stack trace for each connection of a site that sends too much. Sealift names the site instead. -->
  <logger name="org.apache.kafka.common.network.Selector" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.vertx" level="WARN"/>
  <!-- Logs an error for each client that disconnects early. Other loggers report the real problems. -->
  <logger name="io.vertx.core.net.impl.VertxConnection" level="OFF"/>
  <!-- For "sealift region logs". -->
  <appender name="recent" class="io.sealift.app.run.RecentLogAppender"/>
  <logger name="io.sealift.agent"><appender-ref ref="recent"/></logger>
  <root level="INFO"><appender-ref ref="file"/></root>
</configuration>
