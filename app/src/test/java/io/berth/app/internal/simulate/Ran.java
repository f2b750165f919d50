package io.berth.app.internal.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;

/** What a command line wrote, and its exit status. Each report in JSON is checked against the schema. */
public record Ran(int status, String out, String err) {

  public static Ran berth(String... args) {
    return on(InputStream.nullInputStream(), false, args);
  }

  public static Ran withStdin(String stdin, String... args) {
    return on(new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8)), false, args);
  }

  public static Ran on(InputStream stdin, boolean terminal, String... args) {
    var out = new StringWriter();
    var err = new StringWriter();
    long[] clock = {0};
    var console = new Console(stdin, new PrintWriter(out), new PrintWriter(err), terminal, () -> clock[0] += 1_000_000_000L);
    int status = BerthCommand.execute(console, args);
    if (out.toString().startsWith("{") && !args[0].equals("dump")) {
      assertThat(OutputSchema.violations(OutputSchema.reportOf(args), out.toString())).as("output.schema.json").isEmpty();
    }
    return new Ran(status, out.toString(), err.toString());
  }
}
