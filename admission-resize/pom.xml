<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>berth-resize-accounting</artifactId>
  <name>Berth resize-accounting</name>
  <description>KAI-Scheduler's types, the accounting of effective requests against queues, and the decision on an in-place resize.</description>
  <properties>
    <berth.module.name>io.berth.resize.accounting</berth.module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-framework-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-kubernetes-objects</artifactId>
    </dependency>
    <!-- For the annotations of the KAI types; fabric8's model depends on it already. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-test-sweep</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
