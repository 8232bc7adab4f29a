package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;

/** Resolves the RBAC rules that apply to a user. */
public interface RuleResolver {
  /**
   * Returns all of a user's rules in a namespace. An empty namespace returns only the cluster-wide
   * rules.
   */
  List<RbacRule> rulesFor(ApiUserInfo user, String namespace);
}
