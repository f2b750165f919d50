package io.berth.conformance.compatibility;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AbstractModifier;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiMethod;
import japicmp.util.ModifierHelper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the changes between two versions that break the source or the byte code of a program. */
final class ApiComparison {
  private final List<String> breaks = new ArrayList<>();

  private ApiComparison() {}

  /** Returns one line for each incompatible change of a public type. */
  static List<String> breaks(Build released, Build current) throws IOException, ClassNotFoundException {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(released.classPath());
    options.setNewClassPath(current.classPath());
    // KAI's types have an annotation of Jackson 2, which only fabric8 7 brings.
    options.getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(List.of(Pattern.compile("com\\.fasterxml\\.jackson\\.databind\\.annotation\\..*")));
    Map<String, List<String>> before = recordComponents(released);
    Map<String, List<String>> after = recordComponents(current);

    var comparison = new ApiComparison();
    for (JApiClass type : new JarArchiveComparator(options).compare(archive(released), archive(current))) {
      String name = type.getFullyQualifiedName();
      List<String> components = before.get(name);
      if (components != null) {
        comparison.addMembers(name, type);
        // japicmp accepts a new component if the old constructor stays, but record patterns no longer compile.
        if (!components.equals(after.getOrDefault(name, components))) {
          comparison.breaks.add(name + ": RECORD_COMPONENTS_CHANGED");
        }
      }
    }
    return List.copyOf(comparison.breaks);
  }

  private void addMembers(String name, JApiClass type) {
    add(name, type);
    add(name, type.getSuperclass());
    type.getInterfaces().forEach(implemented -> add(name + " implements " + implemented.getFullyQualifiedName(), implemented));
    type.getConstructors().forEach(constructor -> add(name + ".<init>", constructor));
    type.getMethods().forEach(method -> add(name + "." + method.getName(), method));
    type.getFields().forEach(field -> add(name + "." + field.getName(), field));
  }

  private void add(String name, JApiCompatibility element) {
    if (element instanceof JApiHasAccessModifier member && !ModifierHelper.matchesModifierLevel(member, AccessModifier.PROTECTED)) {
      return;
    }
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .filter(change -> change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT || mayBeLambda(element))
        .filter(change -> change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE
            || !isConcrete(element))
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }

  /** The compiler has seen to it that such a class has every method of its interfaces, so a further interface breaks nothing. */
  private static boolean isConcrete(JApiCompatibility element) {
    return element instanceof JApiClass type && type.getAbstractModifier().getNewModifier().orElse(null) == AbstractModifier.NON_ABSTRACT;
  }

  /** An existing class overrides a new default, but a lambda needs its interface's only abstract method to stay abstract. */
  private static boolean mayBeLambda(JApiCompatibility element) {
    return !(element instanceof JApiMethod method) || method.getjApiClass().getMethods().stream()
        .filter(other -> other.getAbstractModifier().getOldModifier().orElse(null) == AbstractModifier.ABSTRACT).count() < 2;
  }

  /** Returns the components of every public type by its name; the list is empty for a type that is not a record. */
  private static Map<String, List<String>> recordComponents(Build build) throws IOException, ClassNotFoundException {
    return build.publicTypes().stream().collect(Collectors.toMap(Class::getName, ApiComparison::recordComponents));
  }

  private static List<String> recordComponents(Class<?> type) {
    return type.isRecord() ? Arrays.stream(type.getRecordComponents()).map(RecordComponent::toString).toList() : List.of();
  }

  /** Packs all modules into one archive, so that a class may move to a module that its old module depends on. */
  private static JApiCmpArchive archive(Build build) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var jar = new JarOutputStream(bytes)) {
      for (Map.Entry<String, Path> file : build.classFiles().entrySet()) {
        jar.putNextEntry(new JarEntry(file.getKey().replace('.', '/') + ".class"));
        Files.copy(file.getValue(), jar);
      }
    }
    return new JApiCmpArchive(bytes.toByteArray(), "n.a.", build.root().toString());
  }
}
