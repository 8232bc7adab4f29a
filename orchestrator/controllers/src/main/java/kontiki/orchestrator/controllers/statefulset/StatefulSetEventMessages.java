package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import kontiki.orchestrator.controllers.pod.ControllerPodEventMessages;

/** Formats the pod events of a StatefulSet. */
final class StatefulSetEventMessages implements ControllerPodEventMessages {
  @Override
  public String succeeded(Action action, HasMetadata owner, String pod) {
    return describe(action, owner, pod) + " successful";
  }

  @Override
  public String failed(Action action, HasMetadata owner, String pod, String error) {
    return describe(action, owner, pod) + " failed error: " + error;
  }

  private static String describe(Action action, HasMetadata owner, String pod) {
    return action.verb() + " Pod " + pod + " in StatefulSet " + owner.getMetadata().getName();
  }
}
