<?xml version="1.0" encoding="UTF-8"?>
<!-- The Maven profile "lint" runs this in each module. With -Dlint.later it only writes the class paths, for scripts/lint. -->
<project name="lint" default="lint">
  <target name="class-paths">
    <echo file="target/lint.classpath" message="${toString:maven.test.classpath}"/>
    <echo file="${berth.root}/target/lint.tools" message="${toString:maven.plugin.classpath}"/>
  </target>

  <target name="lint" depends="class-paths" unless="lint.later">
    <exec executable="${java.home}/bin/java" dir="${berth.root}" failonerror="true">
      <arg line="@.ci/lint.options -cp"/>
      <arg pathref="maven.plugin.classpath"/>
      <arg value=".ci/Lint.java"/>
      <arg file="target/lint.classpath"/>
    </exec>
  </target>
</project>
