package kontiki.kvstore.mvcc;

/** What all views and entries of one store share. */
record StoreContext(HeaderIds ids, MemoryLimits limits, KeyCountCache keyCounts) {}
