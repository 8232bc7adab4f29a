package kontiki.node.kubelet.settings;

/**
 * How the node relates to a cloud.
 *
 * @param external whether a cloud controller manager initializes the node and sets its addresses
 * @param providerId the machine's ID in the cloud; empty to leave it to that manager
 */
public record CloudSettings(boolean external, String providerId) {
  /** Parses the values of the two flags. An IllegalArgumentException names an invalid one. */
  public static CloudSettings of(String provider, String providerId) {
    if (!provider.isEmpty() && !provider.equals("external")) {
      throw new IllegalArgumentException(
          "--cloud-provider="
              + provider
              + " is not built in: use --cloud-provider=external, and install your cloud's"
              + " controller manager");
    }
    if (!providerId.matches("\\S*")) {
      throw new IllegalArgumentException("--provider-id must not contain spaces or line breaks");
    }
    return new CloudSettings(!provider.isEmpty(), providerId);
  }
}
