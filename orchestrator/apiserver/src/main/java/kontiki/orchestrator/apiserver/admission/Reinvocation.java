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
public final class Reinvocation {
  private final Set<String> invoked = new HashSet<>();
  private final Set<String> due = new HashSet<>();
  private @Nullable JsonObject left;
  private boolean wanted;
  private boolean second;

  /** Starts the second pass and returns true if one is needed. */
  boolean begin() {
    second = wanted;
    return second;
  }

  /** Marks webhooks for reinvocation if the object has changed since they last ran. */
  public void beginWebhooks(@Nullable JsonObject object) {
    if (second && left != null && !left.equals(object)) {
      allDue();
    }
  }

  /** Returns whether a matching webhook should be invoked in this pass. */
  public boolean calls(String webhook) {
    return !second || due.contains(webhook);
  }

  /**
   * Records a webhook call.
   *
   * @param again whether the webhook's reinvocation policy is IfNeeded
   */
  public void called(String webhook, boolean again, boolean changed) {
    if (changed) {
      allDue();
      wanted = true;
    }
    if (again) {
      invoked.add(webhook);
    }
  }

  private void allDue() {
    due.addAll(invoked);
    invoked.clear();
  }

  /** Records the object as the webhooks left it. */
  public void endWebhooks(@Nullable JsonObject object) {
    left = object == null || second || !wanted ? null : object.deepCopy();
  }
}
