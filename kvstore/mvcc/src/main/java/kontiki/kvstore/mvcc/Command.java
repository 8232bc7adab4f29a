package kontiki.kvstore.mvcc;

import java.util.List;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.TxnRequest;

/** A state machine command in a log entry. {@link RequestChecks} runs before it is proposed. */
public sealed interface Command {
  record Put(PutRequest request) implements Command {}

  /**
   * Deletes a key range.
   *
   * @param maxAnswerBytes the size limit for the requested previous values; if it is exceeded,
   *     nothing is deleted. It is part of the command for the same reason as in {@link Txn}
   */
  record DeleteRange(DeleteRangeRequest request, long maxAnswerBytes) implements Command {
    /** Creates a command without a size limit. */
    public DeleteRange(DeleteRangeRequest request) {
      this(request, Long.MAX_VALUE);
    }

    boolean isBounded() {
      return maxAnswerBytes != Long.MAX_VALUE;
    }
  }

  /**
   * Runs a transaction.
   *
   * @param maxRangeBytes the combined size limit for its ranges and previous values; if it is
   *     exceeded, nothing is applied. It is part of the command so that all members decide alike,
   *     regardless of their memory.
   */
  record Txn(TxnRequest request, long maxRangeBytes) implements Command {
    /** Creates a command without a size limit. */
    public Txn(TxnRequest request) {
      this(request, Long.MAX_VALUE);
    }

    boolean isBounded() {
      return maxRangeBytes != Long.MAX_VALUE;
    }
  }

  record Compact(long revision) implements Command {}

  /**
   * Grants a lease.
   *
   * @param id chosen by the proposer; never 0
   * @param ttlSeconds the granted TTL, already raised to the minimum by the proposer
   */
  record LeaseGrant(long id, long ttlSeconds) implements Command {}

  /** Revokes a lease at a client's request. */
  record LeaseRevoke(long id) implements Command {}

  /** Revokes a lease that the leader found expired. No permissions are checked. */
  record LeaseExpire(long id) implements Command {}

  /** Raises or clears an alarm. */
  record SetAlarm(AlarmMember alarm, boolean active) implements Command {}

  /** Publishes a member's name and client URLs. */
  record PublishMember(Member member) implements Command {}

  /**
   * Changes the cluster membership.
   *
   * @param members the affected members; a removal or promotion uses only their IDs
   */
  record ChangeMembers(Kind kind, List<Member> members) implements Command {
    public enum Kind {
      /** Sets the initial members. Has no effect if the cluster is already bootstrapped. */
      FOUND,
      /**
       * Adds members. A learner is refused if the cluster already has one, except for the learners
       * that the command lists without peer URLs: the proposer has counted those against its own
       * limit.
       */
      ADD,
      REMOVE,
      /** Promotes a learner to a voting member. */
      PROMOTE,
      /** Changes a member's peer URLs. */
      UPDATE
    }
  }

  /** Changes users and roles. */
  record Auth(AuthCommand command) implements Command {}

  /**
   * Wraps a command with the caller's identity, while auth is enabled. An unwrapped command is
   * anonymous.
   *
   * @param command the wrapped command; never another {@code As}
   */
  record As(Identity identity, Command command) implements Command {}
}
