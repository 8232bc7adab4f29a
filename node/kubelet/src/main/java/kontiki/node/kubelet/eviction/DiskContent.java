package kontiki.node.kubelet.eviction;

/** What a disk can hold. Removing something helps only against pressure on its own disk. */
public enum DiskContent {
  /** On nodefs. */
  LOGS_AND_VOLUMES,
  /** On containerfs, which is the same disk as nodefs or imagefs. */
  WRITABLE_LAYERS,
  /** On imagefs. */
  IMAGES
}
