package kontiki.orchestrator.federation.api;

import kontiki.orchestrator.api.value.Names;

/** The names, labels and annotations of federation objects. */
public final class FederationNames {
  public static final String GROUP = "federation.kontiki.io";

  /** Holds ClusterProfiles and revisions on the hub, and the agent's Secret on a member. */
  public static final String NAMESPACE = "kontiki-federation";

  /** The field manager, and the cluster manager of ClusterProfiles. */
  public static final String MANAGER = "kontiki-federation";

  /** The name of the Lease, Role and RoleBinding in a member's namespace on the hub. */
  public static final String AGENT = "agent";

  public static final String CLUSTER_LABEL = GROUP + "/cluster";
  public static final String SET_LABEL = GROUP + "/manifest-set";

  /** On an object in a member: the name of the Work that manages it. */
  public static final String OWNER_ANNOTATION = GROUP + "/work";

  /** On an object in a member: "true" prevents the agent from deleting it. */
  public static final String KEEP_ANNOTATION = GROUP + "/keep";

  /** On a Job in a member: the hash of the spec that the agent last applied. */
  public static final String SPEC_HASH_ANNOTATION = GROUP + "/spec-hash";

  /** The ClusterProfile property with a member's pod CIDRs, separated by commas. */
  public static final String POD_CIDRS_PROPERTY = "pod-cidrs." + GROUP;

  public static final String CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";

  private static final int MAX_NAME_LENGTH = 48;

  private FederationNames() {}

  /** Returns the namespace on the hub that holds a member's Works. */
  public static String memberNamespace(String cluster) {
    return "kontiki-member-" + cluster;
  }

  /** Returns the name of a cluster or ManifestSet, or throws IllegalArgumentException. */
  public static String checkName(String name) {
    if (name.length() > MAX_NAME_LENGTH || !Names.dnsLabel(name).isEmpty()) {
      throw new IllegalArgumentException(
          "invalid name \"%s\": use at most %d lowercase letters, digits and hyphens"
              .formatted(name, MAX_NAME_LENGTH));
    }
    return name;
  }
}
