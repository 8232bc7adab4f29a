package kontiki.node.kubelet.logs;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the node records about a pod with its logs. It is kept after the pod is deleted.
 *
 * @param namespaceUid the UID of the pod's namespace; empty while it is unknown
 * @param labels the pod's most recent labels
 * @param owners the pod's controller, then that controller's controller; empty for a bare pod
 */
public record PodLogMetadata(
    String namespace,
    String namespaceUid,
    String name,
    String uid,
    Map<String, String> labels,
    List<Owner> owners) {

  /** A CronJob names its Jobs with their scheduled time in minutes. */
  private static final Pattern SCHEDULED_JOB = Pattern.compile("(.+)-\\d{8,}");

  /** A controller of a pod, such as a Deployment. */
  public record Owner(String kind, String name) {
    /** An owner reference may be of any length, but no object has a longer name. */
    private static final int MAX_CHARS = 253;

    public Owner {
      kind = cut(kind);
      name = cut(name);
    }

    private static String cut(String text) {
      int end = Math.min(text.length(), MAX_CHARS);
      return text.substring(
          0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
    }
  }

  public PodLogMetadata {
    labels = Map.copyOf(labels);
    owners = List.copyOf(owners);
  }

  static PodLogMetadata of(ObjectMeta pod, String namespaceUid) {
    Map<String, String> labels = new HashMap<>(pod.getLabels());
    labels.replaceAll((_, value) -> Objects.requireNonNullElse(value, ""));
    List<Owner> owners = new ArrayList<>();
    for (OwnerReference owner : pod.getOwnerReferences()) {
      if (Boolean.TRUE.equals(owner.getController()) && owners.isEmpty()) {
        addOwners(new Owner(owner.getKind(), owner.getName()), labels, owners);
      }
    }
    return new PodLogMetadata(
        pod.getNamespace(), namespaceUid, pod.getName(), pod.getUid(), labels, owners);
  }

  /** A node may not read ReplicaSets or Jobs, so their controllers are derived from their names. */
  private static void addOwners(Owner controller, Map<String, String> labels, List<Owner> owners) {
    owners.add(controller);
    String name = controller.name();
    String hash = "-" + labels.getOrDefault("pod-template-hash", "");
    Matcher job = SCHEDULED_JOB.matcher(name);
    if (controller.kind().equals("ReplicaSet") && name.endsWith(hash)) {
      owners.add(new Owner("Deployment", name.substring(0, name.length() - hash.length())));
    } else if (controller.kind().equals("Job") && job.matches()) {
      owners.add(new Owner("CronJob", job.group(1)));
    }
  }

  PodLogMetadata withNamespaceUid(String newUid) {
    return new PodLogMetadata(namespace, newUid, name, uid, labels, owners);
  }

  /** Returns the last of the owners, or the pod itself if it has none. */
  public Owner topOwner() {
    return owners.isEmpty() ? new Owner("Pod", name) : owners.getLast();
  }
}
