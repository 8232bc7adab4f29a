package kontiki.node.kubelet.settings;

/**
 * The limits for image pulls on the node.
 *
 * @param perSecond how many pulls may start per second on average; 0 for no limit
 * @param burst how many may start at once despite that
 */
public record ImagePullSettings(int maxParallel, int perSecond, int burst) {
  public static final ImagePullSettings DEFAULT = of(ConfigFields.DEFAULTS);

  static ImagePullSettings of(ConfigFields fields) {
    int maxParallel = fields.atLeast("maxParallelImagePulls", 1);
    return new ImagePullSettings(
        fields.bool("serializeImagePulls") ? 1 : maxParallel,
        fields.atLeast("registryPullQPS", 0),
        fields.atLeast("registryBurst", 1));
  }
}
