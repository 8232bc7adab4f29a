package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** A warning event, and the object that it is about. */
public record ObjectProblem(HasMetadata object, IngressProblem problem) {
  public ObjectProblem(HasMetadata object, IngressProblem.Reason reason, String message) {
    this(object, new IngressProblem(reason, message));
  }
}
