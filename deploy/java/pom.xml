<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>xinqiao</groupId>
  <artifactId>xinqiao-client</artifactId>
  <version>1.0.0</version>
  <description>Java client for version 1 of the Xinqiao exchange API</description>
  <licenses>
    <license><name>Apache-2.0</name></license>
  </licenses>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.source>8</maven.compiler.source>
    <maven.compiler.target>8</maven.compiler.target>
    <bcprov.artifact>bcprov-jdk18on</bcprov.artifact>
    <bcprov.version>1.78.1</bcprov.version>
    <gson.version>2.10</gson.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>${bcprov.artifact}</artifactId>
      <version>${bcprov.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>${gson.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.0</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.10.1</version></plugin>
      <plugin><artifactId>maven-jar-plugin</artifactId><version>3.3.0</version></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>newer-jdk</id>
      <activation><jdk>[9,)</jdk></activation>
      <properties><maven.compiler.release>8</maven.compiler.release></properties>
    </profile>
    <profile>
      <id>debian</id>
      <properties>
        <bcprov.artifact>bcprov</bcprov.artifact>
        <bcprov.version>debian</bcprov.version>
        <gson.version>debian</gson.version>
      </properties>
    </profile>
  </profiles>
</project>
