package io.berth.conformance.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * A module that the root POM lists.
 *
 * @param name the artifact id without {@code berth-}
 * @param dependencies the declared dependencies, those of profiles included, as {@code group:artifact}; with {@code :test} at the end if
 *     only tests have them
 */
public record MavenModule(String name, Path folder, List<String> dependencies) {
  private static final Set<String> NOT_LIBRARIES = Set.of("benchmarks", "conformance", "examples", "test-gangs", "test-sweep");

  public MavenModule {
    dependencies = List.copyOf(dependencies);
  }

  /** Returns the modules of a source tree. Throws if its POM lists none, so that no check passes for lack of anything to check. */
  public static List<MavenModule> allIn(Path root) {
    List<MavenModule> modules = new ArrayList<>();
    for (Element entry : find(pom(root), "modules/module")) {
      modules.add(read(root.resolve(entry.getTextContent())));
    }
    if (modules.isEmpty()) {
      throw new IllegalStateException(root.resolve("pom.xml") + " lists no modules");
    }
    return modules;
  }

  /** Returns whether the module is published. */
  public boolean isLibrary() {
    return !NOT_LIBRARIES.contains(name);
  }

  private static MavenModule read(Path folder) {
    Element pom = pom(folder);
    List<String> dependencies = new ArrayList<>();
    for (String path : List.of("dependencies/dependency", "profiles/profile/dependencies/dependency")) {
      for (Element dependency : find(pom, path)) {
        String scope = text(dependency, "scope").equals("test") ? ":test" : "";
        dependencies.add(text(dependency, "groupId") + ":" + text(dependency, "artifactId") + scope);
      }
    }
    return new MavenModule(text(pom, "artifactId").replaceFirst("^berth-", ""), folder, dependencies);
  }

  private static Element pom(Path folder) {
    try {
      return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(folder.resolve("pom.xml").toFile()).getDocumentElement();
    } catch (IOException | ParserConfigurationException | SAXException e) {
      throw new IllegalStateException("cannot read the POM in " + folder, e);
    }
  }

  private static String text(Element parent, String name) {
    return find(parent, name).stream().map(Node::getTextContent).findFirst().orElse("");
  }

  private static List<Element> find(Element parent, String path) {
    String[] steps = path.split("/", 2);
    List<Element> found = new ArrayList<>();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child && child.getTagName().equals(steps[0])) {
        found.addAll(steps.length == 1 ? List.of(child) : find(child, steps[1]));
      }
    }
    return found;
  }
}
