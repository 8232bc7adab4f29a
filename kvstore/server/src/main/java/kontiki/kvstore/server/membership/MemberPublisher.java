package kontiki.kvstore.server.membership;

import java.util.List;
import java.util.concurrent.ExecutionException;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.RaftNode;

/** Publishes a starting member's name and client URLs to the cluster. */
public final class MemberPublisher {
  private final RaftNode node;
  private final MemberIdentity identity;
  private final Member attributes;

  public MemberPublisher(RaftNode node, MemberIdentity identity, List<String> clientUrls) {
    this.node = node;
    this.identity = identity;
    this.attributes =
        Member.newBuilder()
            .setID(identity.self().getID())
            .setName(identity.self().getName())
            .addAllClientURLs(clientUrls)
            .build();
  }

  /** Publishes the attributes if needed, and returns whether the cluster now has them. Blocks. */
  public boolean tryPublish() throws InterruptedException {
    try {
      return node.newMemberGate().isConfirmed() && initializeMemberTable() && publish();
    } catch (StoreClosedException e) {
      // The store is closed briefly while a snapshot is installed.
      return false;
    }
  }

  /** Initializes the member table with the initial members, which are known from the flags. */
  private boolean initializeMemberTable() throws InterruptedException {
    try (StoreView view = node.store().view()) {
      if (view.isBootstrapped()) {
        return true;
      }
    }
    // A joining member receives the table through the log.
    return !identity.joined()
        && tryPublish(new Command.ChangeMembers(ChangeMembers.Kind.FOUND, identity.members()));
  }

  private boolean publish() throws InterruptedException {
    try (StoreView view = node.store().view()) {
      for (Member member : view.members()) {
        if (member.getID() == attributes.getID()
            && member.getName().equals(attributes.getName())
            && member.getClientURLsList().equals(attributes.getClientURLsList())) {
          return true;
        }
      }
    }
    return tryPublish(new Command.PublishMember(attributes));
  }

  private boolean tryPublish(Command command) throws InterruptedException {
    try {
      return node.proposer().propose(command).get() instanceof Outcome.Done;
    } catch (ExecutionException e) {
      return false;
    }
  }
}
