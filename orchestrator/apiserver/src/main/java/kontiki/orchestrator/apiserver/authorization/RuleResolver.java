package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;

/** Resolves the RBAC rules that apply to a user. */
public interface RuleResolver {
  /** Returns a user's rules in a namespace, or only cluster-wide ones for an empty namespace. */
  List<RbacRule> rulesFor(ApiUserInfo user, String namespace);
}
