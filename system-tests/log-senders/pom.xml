<?xml version="1.0" encoding="UTF-8"?>
<!-- The OpenTelemetry SDK for Java, as an application has it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.tidemark</groupId>
  <artifactId>tidemark-log-senders</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <version.opentelemetry>1.69.1</version.opentelemetry>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <version>${version.opentelemetry}</version>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
      <version>${version.opentelemetry}</version>
    </dependency>
  </dependencies>
</project>
