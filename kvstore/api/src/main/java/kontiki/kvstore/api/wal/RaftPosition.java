package kontiki.kvstore.api.wal;

/** A position in the raft log. */
public record RaftPosition(long term, long index) {}
