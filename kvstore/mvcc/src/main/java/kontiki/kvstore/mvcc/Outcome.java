package kontiki.kvstore.mvcc;

import com.google.protobuf.MessageLite;
import kontiki.kvstore.api.EtcdError;

/** The result of applying one command. */
public sealed interface Outcome {
  /**
   * The command succeeded.
   *
   * @param response the RPC response, including its header
   */
  record Done(MessageLite response) implements Outcome {}

  /** The command was rejected and changed nothing. */
  record Refused(EtcdError error) implements Outcome {}

  /** The command succeeded, but has no response because no client of this member is waiting. */
  enum Unanswered implements Outcome {
    UNANSWERED
  }
}
