package kontiki.kvstore.server.raft.proposal;

/** The result of submitting an entry to a leader. */
public enum ProposalResult {
  /** The entry is committed and will be applied locally in log order. */
  COMMITTED,
  /** The entry is not in any log and never will be. */
  NOT_PROPOSED,
  /** The entry may or may not be committed. Only applying the log reveals which. */
  UNKNOWN;

  public byte code() {
    return (byte) ordinal();
  }

  static ProposalResult of(byte code) {
    return values()[code];
  }
}
