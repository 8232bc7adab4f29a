package kontiki.kvstore.server.peer;

import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Plugs the peer frame transport into Ratis. Ratis instantiates this class by name, so its
 * dependencies are passed through the {@link Parameters}.
 */
public final class PeerRpc implements RpcType {
  private static final String NETWORK = "kontiki.peer-network";

  /** Called by Ratis through reflection. */
  public PeerRpc() {}

  public static Parameters parameters(PeerTransportContext network) {
    Parameters parameters = new Parameters();
    parameters.put(NETWORK, network, PeerTransportContext.class);
    return parameters;
  }

  @Override
  public String name() {
    return PeerRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(
        Objects.requireNonNull(
            parameters.get(NETWORK, PeerTransportContext.class), "missing parameter " + NETWORK));
  }

  private final class Factory implements ServerFactory {
    private final PeerTransportContext network;

    Factory(PeerTransportContext network) {
      this.network = network;
    }

    @Override
    public RpcType getRpcType() {
      return PeerRpc.this;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new PeerTransport(server, network, PeerRpc.this);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return new PeerLogAppender(server, state, follower, network);
    }
  }
}
