package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import kontiki.orchestrator.controllers.pod.PodWords;

/** Formats the pod events of a StatefulSet. */
final class StatefulWords implements PodWords {
  @Override
  public String done(Act act, HasMetadata owner, String pod) {
    return about(act, owner, pod) + " successful";
  }

  @Override
  public String failed(Act act, HasMetadata owner, String pod, String why) {
    return about(act, owner, pod) + " failed error: " + why;
  }

  private static String about(Act act, HasMetadata owner, String pod) {
    return act.verb() + " Pod " + pod + " in StatefulSet " + owner.getMetadata().getName();
  }
}
