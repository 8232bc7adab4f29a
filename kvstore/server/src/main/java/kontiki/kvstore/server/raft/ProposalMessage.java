package kontiki.kvstore.server.raft;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The Ratis message for a proposed entry. Records whether it may have reached the local log. */
final class ProposalMessage implements Message {
  private final ByteString content;
  private volatile boolean appending;

  ProposalMessage(byte[] entry) {
    this.content = UnsafeByteOperations.unsafeWrap(entry);
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  void markAppending() {
    appending = true;
  }

  boolean mayBeInLog() {
    return appending;
  }
}
