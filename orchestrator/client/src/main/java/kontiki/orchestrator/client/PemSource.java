package kontiki.orchestrator.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import kontiki.pki.ca.TextFiles;

/** The source of a certificate or key in a kubeconfig: a separate file or inline data. */
public sealed interface PemSource {
  /** Returns the current PEM text. */
  String pem() throws IOException;

  /** A PEM file, which may be replaced while in use. */
  record File(Path path) implements PemSource {
    @Override
    public String pem() throws IOException {
      return TextFiles.readPem(path);
    }
  }

  /** PEM text embedded in the kubeconfig. */
  record Inline(String pem) implements PemSource {
    static Inline of(byte[] bytes) {
      return new Inline(new String(bytes, StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
      return "Inline[" + pem.length() + " characters]";
    }
  }
}
