package io.berth.conformance.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.app.Berth;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Base64;

/** The other end of a {@link CommandProcess}. It runs on the class path of the release too, so it uses only documented types. */
public final class CommandLoop {

  private CommandLoop() {}

  /** Runs each line of standard input, whose arguments are separated by tabs, and answers with its status and both outputs. */
  public static void main(String[] args) throws IOException {
    PrintStream answers = System.out;
    System.setOut(System.err);
    var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    System.setIn(InputStream.nullInputStream());
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      var out = new StringWriter();
      var err = new StringWriter();
      int status = Berth.command().execute(new PrintWriter(out), new PrintWriter(err), line.split("\t", -1));
      answers.println(status + " " + encoded(out) + " " + encoded(err));
    }
  }

  private static String encoded(StringWriter text) {
    return Base64.getEncoder().encodeToString(text.toString().getBytes(UTF_8));
  }
}
