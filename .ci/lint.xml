<?xml version="1.0" encoding="UTF-8"?>
<!-- The Maven profile "lint" runs this in each module. It is Ant because Maven's compiler plugin cannot read exclusions from a file. -->
<project name="lint" default="lint">
  <basename property="module" file="${basedir}"/>

  <macrodef name="check">
    <attribute name="sources"/>
    <attribute name="nullaway"/>
    <sequential>
      <delete dir="target/lint" quiet="true"/>
      <mkdir dir="target/lint"/>
      <javac srcdir=".." includes="${module}/src/@{sources}/java/**" excludesfile="../.ci/unlinted.txt" sourcepath="" destdir="target/lint"
             classpathref="maven.test.classpath" encoding="UTF-8" fork="true" includeantruntime="false" createMissingPackageInfoClass="false">
        <compilerarg line="-Werror -proc:none -parameters -XDcompilePolicy=simple --should-stop=ifError=FLOW -processorpath"/>
        <compilerarg pathref="maven.plugin.classpath"/>
        <!-- InlineMeSuggester asks for an annotation that would add a dependency to framework-api. -->
        <compilerarg value="-Xplugin:ErrorProne -Xep:InlineMeSuggester:OFF -Xep:NullAway:@{nullaway} -XepOpt:NullAway:AnnotatedPackages=io.berth"/>
        <compilerarg line="-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED"/>
        <compilerarg value="-J--add-opens=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED"/>
      </javac>
    </sequential>
  </macrodef>

  <target name="lint">
    <check sources="main" nullaway="ERROR"/>
    <check sources="test" nullaway="OFF"/>
  </target>
</project>
