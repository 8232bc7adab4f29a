package kontiki.kvstore.cli;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.pki.ca.TerminalWriter;

/**
 * Writes a command's standard output. Keys and values are written unchanged, and control characters
 * in text are escaped. Not thread-safe.
 */
final class Output {
  private final OutputStream out;

  Output(OutputStream out) {
    this.out = out;
  }

  void line(String text) {
    text(text + "\n");
  }

  void text(String text) {
    // Keep NUL: etcdctl prints it as the first key of a range, and terminals ignore it.
    String escaped =
        Stream.of(text.split("\0", -1))
            .map(TerminalWriter::escape)
            .collect(Collectors.joining("\0"));
    write(escaped.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes the bytes followed by a newline. */
  void line(ByteString bytes) {
    bytes(bytes);
    text("\n");
  }

  void bytes(ByteString bytes) {
    write(bytes.toByteArray());
  }

  private void write(byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw new KvFailure(KvFailure.Exit.IO, "cannot write the output: " + e.getMessage(), e);
    }
  }

  void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw new KvFailure(KvFailure.Exit.IO, "cannot write the output: " + e.getMessage(), e);
    }
  }
}
