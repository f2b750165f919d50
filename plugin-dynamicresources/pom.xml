<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.berth</groupId>
    <artifactId>berth-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>berth-plugin-dynamicresources</artifactId>
  <name>Berth plugin-dynamicresources</name>
  <description>Dynamic resource allocation: the allocator and the plugin.</description>
  <properties>
    <berth.module.name>io.berth.dynamicresources</berth.module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-framework-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>cel</artifactId>
    </dependency>
    <!-- Not used here: CEL needs this version or a newer one, or fails beside libraries that bring it. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.berth</groupId>
      <artifactId>berth-testkit</artifactId>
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
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <!-- dev.cel:cel hands its parts on, Guava's collections with its interface, and the regular expressions that it uses. -->
          <ignoredUsedUndeclaredDependencies combine.children="append">
            <dependency>dev.cel:*</dependency>
            <dependency>com.google.guava:guava</dependency>
            <dependency>com.google.re2j:re2j</dependency>
          </ignoredUsedUndeclaredDependencies>
          <ignoredUnusedDeclaredDependencies combine.children="append">
            <dependency>com.google.protobuf:protobuf-java</dependency>
          </ignoredUnusedDeclaredDependencies>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
