<included>
  <!-- A value that a user typed must not begin a line of its own. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{40} %replace(%msg %kvp %mdc){'[\x00-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]', '?'}%n</pattern>
    </encoder>
  </appender>
</included>
