package kontiki.orchestrator.apiserver.admission.matching;

import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The namespace and object selectors of a webhook or policy. */
public record AdmissionSelectors(LabelSelector namespaces, LabelSelector objects) {
  /**
   * @param tree an object with a {@code namespaceSelector} and an {@code objectSelector}
   * @throws IllegalArgumentException if a selector is malformed
   */
  public static AdmissionSelectors of(JsonObject tree) {
    return new AdmissionSelectors(
        selector(tree.object("namespaceSelector")), selector(tree.object("objectSelector")));
  }

  private static LabelSelector selector(@Nullable JsonObject tree) {
    return tree == null ? LabelSelector.EVERYTHING : LabelSelector.of(tree);
  }
}
