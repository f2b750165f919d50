package io.berth.conformance.compatibility;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AbstractModifier;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiHasChangeStatus;
import japicmp.model.JApiMethod;
import japicmp.util.ModifierHelper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;

/** Finds the changes between two versions that break the source or the byte code of a program. */
final class ApiComparison {
  private final DocumentedApi api;
  private final List<String> breaks = new ArrayList<>();

  private ApiComparison(DocumentedApi api) {
    this.api = api;
  }

  /** Returns one line for each incompatible change of a documented type or member. Throws if the release lacks a documented type. */
  static List<String> breaks(Build released, Build current, DocumentedApi api) throws IOException {
    Set<String> unknown = new TreeSet<>(api.types());
    unknown.removeAll(released.classFiles().keySet());
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException("the release lacks the documented types " + unknown);
    }
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(released.classPath());
    options.setNewClassPath(current.classPath());
    // KAI's types have an annotation of Jackson 2, which only fabric8 7 brings.
    options.getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(List.of(Pattern.compile("com\\.fasterxml\\.jackson\\.databind\\.annotation\\..*")));

    var comparison = new ApiComparison(api);
    for (JApiClass type : new JarArchiveComparator(options).compare(archive(released), archive(current))) {
      if (api.types().contains(type.getFullyQualifiedName())) {
        comparison.addType(type.getFullyQualifiedName(), type);
      }
    }
    return comparison.breaks.stream().distinct().toList();
  }

  private void addType(String name, JApiClass type) {
    add(name, type);
    if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
      return;
    }
    add(name, type.getSuperclass());
    // No program may name an internal interface. The public ones that it extends are in this list too.
    type.getInterfaces().stream().filter(implemented -> !implemented.getFullyQualifiedName().contains(".internal."))
        .forEach(implemented -> add(name + " implements " + implemented.getFullyQualifiedName(), implemented));
    type.getConstructors().forEach(constructor -> addMember(name, "new/" + constructor.getParameters().size(), constructor));
    type.getMethods().forEach(method -> addMember(name, method.getName() + "/" + method.getParameters().size(), method));
    type.getFields().forEach(field -> addMember(name, field.getName(), field));
  }

  /** A new member counts too, because an abstract one breaks the classes that implement the type. */
  private <M extends JApiCompatibility & JApiHasChangeStatus> void addMember(String type, String name, M member) {
    if (api.has(type, name) || member.getChangeStatus() == JApiChangeStatus.NEW) {
      add(type + "." + name, member);
    }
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
