package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Locale;

/**
 * Formats the events that an owner records about its pods. Clients search these messages, so they
 * match Kubernetes'.
 */
public interface ControllerPodEventMessages {
  /** An operation on a pod. */
  enum Action {
    CREATE("Created", "creating"),
    UPDATE("Updated", "updating"),
    DELETE("Deleted", "deleting");

    private final String past;
    private final String present;

    Action(String past, String present) {
      this.past = past;
      this.present = present;
    }

    /** Returns the verb, such as {@code Create}. */
    public String verb() {
      return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
  }

  String succeeded(Action action, HasMetadata owner, String pod);

  /** Formats a failure. The pod name is empty if the server would have generated it. */
  String failed(Action action, HasMetadata owner, String pod, String error);

  /** Returns the messages that most controllers use. */
  static ControllerPodEventMessages standard() {
    return new ControllerPodEventMessages() {
      @Override
      public String succeeded(Action action, HasMetadata owner, String pod) {
        return action.past + " pod: " + pod;
      }

      @Override
      public String failed(Action action, HasMetadata owner, String pod, String error) {
        return "Error " + action.present + ": " + error;
      }
    };
  }
}
