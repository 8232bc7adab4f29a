package kontiki.orchestrator.objects.network;

import kontiki.base.Internal;

/** The direction of a NetworkPolicy rule: ingress or egress. */
@Internal
public enum PolicyDirection {
  INGRESS,
  EGRESS
}
