package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Locale;

/**
 * Formats the events that an owner records about its pods. Clients search these messages, so they
 * match Kubernetes'.
 */
public interface PodWords {
  /** An operation on a pod. */
  enum Act {
    CREATE("Created", "creating"),
    UPDATE("Updated", "updating"),
    DELETE("Deleted", "deleting");

    private final String past;
    private final String present;

    Act(String past, String present) {
      this.past = past;
      this.present = present;
    }

    /** Returns the lowercase verb, such as {@code create}. */
    public String verb() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  String done(Act act, HasMetadata owner, String pod);

  /** Formats a failure. The pod name is empty if the server would have generated it. */
  String failed(Act act, HasMetadata owner, String pod, String why);

  /** Returns the messages that most controllers use. */
  static PodWords plain() {
    return new PodWords() {
      @Override
      public String done(Act act, HasMetadata owner, String pod) {
        return act.past + " pod: " + pod;
      }

      @Override
      public String failed(Act act, HasMetadata owner, String pod, String why) {
        return "Error " + act.present + ": " + why;
      }
    };
  }
}
