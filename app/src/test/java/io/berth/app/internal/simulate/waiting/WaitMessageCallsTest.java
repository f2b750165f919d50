package io.berth.app.internal.simulate.waiting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import io.berth.services.internal.waiting.WaitMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Reads the callers of {@link WaitMessage} from the source, since a rare message with too few values would throw only in production. */
class WaitMessageCallsTest {
  private static final Pattern CONSTANT = Pattern.compile("WaitMessage\\.([A-Z_]+)");

  private record Call(WaitMessage message, long values) {}

  private static final class Calls extends TreeScanner<Void, Void> {
    final Set<Call> found = new HashSet<>();

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
      if (call.getMethodSelect() instanceof MemberSelectTree method) {
        switch (method.getIdentifier().toString()) {
          case "text" -> add(method.getExpression(), call.getArguments().size());
          case "refusal" -> add(method.getExpression(), call.getArguments().size() - 1);
          case "explainBlocksOf" -> add(call.getArguments(), 0);
          default -> {
          }
        }
      }
      return super.visitMethodInvocation(call, null);
    }

    private void add(Object source, int values) {
      CONSTANT.matcher(source.toString()).results().forEach(name -> found.add(new Call(WaitMessage.valueOf(name.group(1)), values)));
    }
  }

  private static List<Path> callers() throws IOException {
    List<Path> callers = new ArrayList<>();
    for (String module : List.of("scheduler/services", "plugin-queues", "plugin-opsche")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (Files.readString(file).contains("WaitMessage.")) {
            callers.add(file);
          }
        }
      }
    }
    return callers;
  }

  private static long placesIn(WaitMessage message) {
    return message.text(Collections.nCopies(9, "…").toArray()).toString().chars().filter(letter -> letter == '…').count();
  }

  @Test
  void everyMessageIsUsedAndAlwaysGetsOneValueForEachPlace() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var calls = new Calls();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var task = (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(callers()));
      calls.scan(task.parse(), null);
    }

    assertThat(calls.found)
        .hasSameElementsAs(Stream.of(WaitMessage.values()).map(message -> new Call(message, placesIn(message))).toList());
  }
}
