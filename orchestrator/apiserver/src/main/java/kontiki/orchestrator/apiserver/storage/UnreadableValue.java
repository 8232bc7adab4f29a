package kontiki.orchestrator.apiserver.storage;

/** A key whose value at a revision cannot be read, and the reason. */
public record UnreadableValue(String key, long revision, Step step, String reason) {
  /** The step of reading a value that failed, with kube-apiserver's words for it. */
  public enum Step {
    DECRYPTION("data from the storage is not transformable"),
    DECODING("object not decodable");

    private final String description;

    Step(String description) {
      this.description = description;
    }
  }

  /** Returns kube-apiserver's message for a corrupt object. */
  public String message() {
    return ("StorageError: corrupt object, Code: 7, Key: %s, ResourceVersion: 0,"
            + " AdditionalErrorMsg: %s revision=%d: %s")
        .formatted(key, step.description, revision, reason);
  }
}
