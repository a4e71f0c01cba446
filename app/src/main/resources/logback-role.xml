<configuration>
  <!-- A single role writes to standard output, which the service manager collects. -->
  <include resource="logback-role-${sealift.log.format:-json}.xml"/>
  <logger name="org.apache.kafka" level="WARN"/>
  <!-- They log each attempt to connect, for days during an outage. Sealift logs each cause once. -->
  <logger name="org.apache.kafka.clients.NetworkClient" level="OFF"/>
  <logger name="org.apache.kafka.clients.admin.internals.AdminMetadataManager" level="OFF"/>
  <!-- Logs a stack trace for each connection of a site that sends too much. Sealift names the site instead. -->
  <logger name="org.apache.kafka.common.network.Selector" level="ERROR"/>
  <!-- Logs each refused name, so a removed site could fill the disk. -->
  <logger name="kafka.authorizer.logger" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.vertx" level="WARN"/>
  <!-- Logs an error for each client that disconnects early. Other loggers report the real problems. -->
  <logger name="io.vertx.core.net.impl.VertxConnection" level="OFF"/>
  <!-- For "sealift region logs". -->
  <appender name="recent" class="io.sealift.app.run.RecentLogAppender"/>
  <logger name="io.sealift"><appender-ref ref="recent"/></logger>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
