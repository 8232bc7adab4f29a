package kontiki.kvstore.mvcc;

/**
 * Bounds the heap that an entry or a read uses. No limit affects the replicated state, so members
 * may have different ones.
 *
 * @param spillBytes an entry's pending writes, beyond which they go to the engine
 * @param changeBytes the changes that an entry keeps for watchers, and again their previous values
 * @param sortBytes what one pass of a sort holds
 */
record MemoryLimits(long spillBytes, long changeBytes, long sortBytes) {
  private static final long HEAP = Runtime.getRuntime().maxMemory();

  static final MemoryLimits DEFAULT =
      new MemoryLimits(4 << 20, Math.min(16 << 20, HEAP / 16), HEAP / 16);
}
