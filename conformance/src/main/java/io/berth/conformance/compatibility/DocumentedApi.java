package io.berth.conformance.compatibility;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The types and members that the manual of the release documents.
 *
 * @param members the members by the binary name of their type; each is a name, or a name, a slash and a number of parameters
 */
record DocumentedApi(Map<String, Set<String>> members) {
  /** Parses lines that each have a type and its members, separated by spaces. */
  static DocumentedApi parse(List<String> lines) {
    return new DocumentedApi(lines.stream().map(line -> List.of(line.split(" ", -1)))
        .collect(Collectors.toUnmodifiableMap(words -> words.get(0), words -> Set.copyOf(words.subList(1, words.size())))));
  }

  Set<String> types() {
    return members.keySet();
  }

  /** Returns whether a member is documented. A method or a constructor is given with its number of parameters, as in {@code of/2}. */
  boolean has(String type, String member) {
    Set<String> listed = members.getOrDefault(type, Set.of());
    return listed.contains(member) || listed.contains(member.replaceFirst("/.*", ""));
  }
}
