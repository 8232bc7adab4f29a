package kontiki.orchestrator.objects.volume;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A kubelet's response to the request to recycle a PV. */
public enum RecycleResult {
  EMPTIED("ok"),

  /** No pod used the hostPath volume on this node, and there are no files at its path. */
  UNUSED("unused"),

  /** The node has no record that a pod used the hostPath volume, so it has left the files. */
  FILES_LEFT("files-left");

  private final String body;

  RecycleResult(String body) {
    this.body = body;
  }

  public String body() {
    return body;
  }

  /** Parses the body of a successful response. */
  public static RecycleResult of(byte[] body) {
    String text = new String(body, StandardCharsets.UTF_8).strip();
    return Arrays.stream(values())
        .filter(result -> result.body.equals(text))
        .findFirst()
        .orElse(EMPTIED);
  }
}
