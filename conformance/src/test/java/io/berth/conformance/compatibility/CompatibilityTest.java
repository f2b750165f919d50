package io.berth.conformance.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison of types finds each change that breaks a documented program, and no other. */
final class CompatibilityTest {
  private static final DocumentedApi API = DocumentedApi.parse(List.of("library.Api$A new/1 m of/1"));

  @TempDir Path folder;

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      class A { public void m() {} }       | class A {}                          | A.m/0: METHOD_REMOVED
      class A { public void of(int a) {} } | class A { public void of() {} }     | A.of/1: METHOD_REMOVED
      interface A {}                       | interface A { void n(); }           | A.n/0: METHOD_ADDED_TO_INTERFACE
      interface A { void m(); }            | interface A { default void m() {} } | A.m/0: METHOD_ABSTRACT_NOW_DEFAULT
      class A {}                           | class B {}                          | A: CLASS_REMOVED
      record A(int a) {}                   | record A(int a, int b) {}           | A.new/1: CONSTRUCTOR_REMOVED
      """)
  void reportsAnIncompatibleChange(String before, String after, String change) throws Exception {
    assertThat(breaks(before, after)).contains("library.Api$" + change);
  }

  @Test
  void acceptsTheRemovalOfUndocumentedTypesMembersAndOverloads() throws Exception {
    assertThat(breaks("class A { public int f; public void n() {} public void of() {} } class B {}", "class A {}")).isEmpty();
  }

  @Test
  void acceptsTheLossOfAnInternalInterfaceButNotOfAPublicOneBehindIt() throws Exception {
    String before = "class A implements library.internal.Marker {}";

    assertThat(breaks(before, "class A implements Cloneable {}")).isEmpty();
    assertThat(breaks(before, "class A {}")).containsExactly("library.Api$A implements java.lang.Cloneable: INTERFACE_REMOVED");
  }

  @Test
  void acceptsChangesOfPackagePrivateMembers() throws Exception {
    assertThat(breaks("final class A { A(int a) {} }", "final class A { A() {} }")).isEmpty();
  }

  @Test
  void acceptsNewTypesAndDefaultMethods() throws Exception {
    assertThat(breaks("interface A {}", "interface A { default void m() {} } class B {}")).isEmpty();
  }

  @Test
  void acceptsADefaultForAnAbstractMethod() throws Exception {
    assertThat(breaks("interface A { void m(); void n(); }", "interface A { default void m() {} void n(); }")).isEmpty();
  }

  @Test
  void refusesADocumentedTypeThatTheReleaseLacks() {
    assertThatIllegalArgumentException().isThrownBy(() -> breaks("class B {}", "class B {}")).withMessageContaining("library.Api$A");
  }

  @Test
  void reportsEachErrorOfASampleInOneLine() throws Exception {
    Path sample = Files.createDirectory(folder.resolve("sample"));
    Files.writeString(sample.resolve("Sample.java"), "class Sample { library.Api.A a; }");

    assertThat(build("class B {}").compile(sample, sample))
        .containsExactly("Sample.java:1: cannot find symbol symbol: class A location: interface library.Api");
  }

  private List<String> breaks(String before, String after) throws IOException {
    return ApiComparison.breaks(build(before), build(after), API);
  }

  private Build build(String members) throws IOException {
    Path root = Files.createTempDirectory(folder, "version");
    Files.writeString(root.resolve("Api.java"), "package library; public interface Api { " + members + " }");
    Files.writeString(root.resolve("Marker.java"), "package library.internal; public interface Marker extends Cloneable {}");
    Path classes = root.resolve("module/target/classes");
    Files.createDirectories(classes);
    Files.writeString(root.resolve("pom.xml"), "<project><modules><module>module</module></modules></project>");
    Files.writeString(root.resolve("module/pom.xml"), "<project><artifactId>berth-module</artifactId></project>");
    var build = new Build(root, List.of(classes.toString()));
    assertThat(build.compile(root, classes)).isEmpty();
    return build;
  }
}
