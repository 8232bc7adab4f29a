package kontiki.orchestrator.client;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of a delete request. A null field uses the server's default.
 *
 * @param uid a precondition on the object's UID
 * @param resourceVersion a precondition on the object's resource version
 * @param propagation Background, Foreground or Orphan
 */
public record DeleteOptions(
    @Nullable Long gracePeriodSeconds,
    @Nullable String uid,
    @Nullable String resourceVersion,
    @Nullable String propagation) {
  public static final DeleteOptions DEFAULT = new DeleteOptions(null, null, null, null);

  /** Returns options that delete immediately, without waiting for the kubelet to confirm. */
  public static DeleteOptions force(@Nullable String uid) {
    return new DeleteOptions(0L, uid, null, null);
  }

  public static DeleteOptions ofUid(@Nullable String uid) {
    return new DeleteOptions(null, uid, null, null);
  }

  public DeleteOptions propagating(String policy) {
    return new DeleteOptions(gracePeriodSeconds, uid, resourceVersion, policy);
  }

  byte[] json() {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("kind", "DeleteOptions");
    body.put("apiVersion", "v1");
    if (gracePeriodSeconds != null) {
      body.put("gracePeriodSeconds", gracePeriodSeconds);
    }
    Map<String, Object> preconditions = new LinkedHashMap<>();
    if (uid != null) {
      preconditions.put("uid", uid);
    }
    if (resourceVersion != null) {
      preconditions.put("resourceVersion", resourceVersion);
    }
    if (!preconditions.isEmpty()) {
      body.put("preconditions", preconditions);
    }
    if (propagation != null) {
      body.put("propagationPolicy", propagation);
    }
    return Json.write(body);
  }
}
