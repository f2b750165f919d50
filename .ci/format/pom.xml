<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of scripts/format. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.berth</groupId>
  <artifactId>berth-format</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.eclipse.jdt</groupId>
      <artifactId>org.eclipse.jdt.core</artifactId>
      <version>3.48.0</version>
    </dependency>
  </dependencies>
</project>
