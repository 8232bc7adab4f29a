package kontiki.orchestrator.apiserver.admission;

import java.util.HashSet;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a write needs a second mutating admission pass because a webhook changed the
 * object after earlier plugins ran. A webhook is reinvoked only if its policy is IfNeeded and the
 * object changed after its call. There is no third pass. Belongs to one write and one thread.
 */
public final class ReinvocationContext {
  private final Set<String> invoked = new HashSet<>();
  private final Set<String> toReinvoke = new HashSet<>();
  private @Nullable JsonObject lastWebhookOutput;
  private boolean reinvocationNeeded;
  private boolean secondPass;

  /** Starts the second pass and returns true if one is needed. */
  boolean beginSecondPass() {
    secondPass = reinvocationNeeded;
    return secondPass;
  }

  /** Marks webhooks for reinvocation if the object has changed since they last ran. */
  public void beginWebhooks(@Nullable JsonObject object) {
    if (secondPass && lastWebhookOutput != null && !lastWebhookOutput.equals(object)) {
      markAllForReinvocation();
    }
  }

  /** Returns whether a matching webhook should be invoked in this pass. */
  public boolean shouldInvoke(String webhook) {
    return !secondPass || toReinvoke.contains(webhook);
  }

  /** Records a webhook call, and whether the webhook's reinvocation policy is IfNeeded. */
  public void recordInvocation(String webhook, boolean reinvokeIfNeeded, boolean changed) {
    if (changed) {
      markAllForReinvocation();
      reinvocationNeeded = true;
    }
    if (reinvokeIfNeeded) {
      invoked.add(webhook);
    }
  }

  private void markAllForReinvocation() {
    toReinvoke.addAll(invoked);
    invoked.clear();
  }

  /** Records the object as the webhooks left it. */
  public void endWebhooks(@Nullable JsonObject object) {
    lastWebhookOutput =
        object == null || secondPass || !reinvocationNeeded ? null : object.deepCopy();
  }
}
