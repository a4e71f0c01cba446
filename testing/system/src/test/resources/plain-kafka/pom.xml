<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.sealift</groupId>
  <artifactId>plain-kafka</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>Names the jars of the brokers in OldKafkaIT and OwnKafkaIT; no part of the build.</description>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
  </dependencies>
</project>
