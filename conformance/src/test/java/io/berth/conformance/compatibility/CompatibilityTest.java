package io.berth.conformance.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The compatibility checks find each change that a release forbids. */
final class CompatibilityTest {
  @TempDir Path folder;

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      class A { public void m() {} } | class A {}                                                 | METHOD_REMOVED
      interface A {}                 | interface A { void m(); }                                  | METHOD_ADDED_TO_INTERFACE
      interface A { void m(); }      | interface A { default void m() {} }                        | METHOD_ABSTRACT_NOW_DEFAULT
      class A {}                     | class B {}                                                 | CLASS_REMOVED
      record A(int a) {}             | record A(int a, int b) { public A(int a) { this(a, 0); } } | RECORD_COMPONENTS_CHANGED
      """)
  void reportsAnIncompatibleChange(String before, String after, String change) throws Exception {
    assertThat(ApiComparison.breaks(build(before), build(after))).anyMatch(line -> line.endsWith(change));
  }

  @Test
  void acceptsChangesOfPackagePrivateMembers() throws Exception {
    assertThat(ApiComparison.breaks(build("final class A { A() {} }"), build("final class A { A(int a) {} }"))).isEmpty();
  }

  @Test
  void acceptsNewTypesAndDefaultMethods() throws Exception {
    assertThat(ApiComparison.breaks(build("interface A {}"), build("interface A { default void m() {} } class B {}"))).isEmpty();
  }

  @Test
  void acceptsADefaultForAnAbstractMethod() throws Exception {
    Build released = build("interface A { void m(); void n(); }");

    assertThat(ApiComparison.breaks(released, build("interface A { default void m() {} void n(); }"))).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      enum A { X }                                     | enum A { X, Y }
      sealed interface A {} record X() implements A {} | sealed interface A {} record X() implements A {} record Y() implements A {}
      """)
  void theGeneratedProgramStopsCompilingWhenACaseIsAdded(String before, String after) throws Exception {
    Build released = build(before);
    Build current = build(after);
    Path program = Files.createDirectory(folder.resolve("program"));
    Files.writeString(program.resolve(ApiProgram.MAIN_CLASS + ".java"), ApiProgram.source(released.publicTypes()));

    released.compile(program, program);
    assertThatIllegalStateException().isThrownBy(() -> current.compile(program, program)).withMessageContaining("switch (value)");
  }

  private Build build(String members) throws IOException {
    Path root = Files.createTempDirectory(folder, "version");
    Files.writeString(root.resolve("Api.java"), "package library; public interface Api { " + members + " }");
    Path classes = root.resolve("module/target/classes");
    Files.createDirectories(classes);
    Files.writeString(root.resolve("pom.xml"), "<project><modules><module>module</module></modules></project>");
    Files.writeString(root.resolve("module/pom.xml"), "<project><artifactId>berth-module</artifactId></project>");
    var build = new Build(root, List.of(classes.toString()));
    build.compile(root, classes);
    return build;
  }
}
