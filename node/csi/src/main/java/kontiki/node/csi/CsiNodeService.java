package kontiki.node.csi;

import java.util.Set;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodeGetInfoResponse;
import kontiki.node.csi.pb.NodeGetVolumeStatsRequest;
import kontiki.node.csi.pb.NodeGetVolumeStatsResponse;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;

/**
 * The CSI Node service, which makes volumes available to the pods on a node. All calls block and
 * are idempotent. Thread-safe.
 */
public interface CsiNodeService {
  NodeGetInfoResponse info() throws CsiException;

  Set<NodeServiceCapability.RPC.Type> capabilities() throws CsiException;

  /** Stages a volume on the node, once for all its pods. */
  void stage(NodeStageVolumeRequest request) throws CsiException;

  void unstage(NodeUnstageVolumeRequest request) throws CsiException;

  /** Mounts a volume at one pod's target path. */
  void publish(NodePublishVolumeRequest request) throws CsiException;

  void unpublish(NodeUnpublishVolumeRequest request) throws CsiException;

  /** Expands the volume's filesystem to the size of the volume. */
  void expand(NodeExpandVolumeRequest request) throws CsiException;

  NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) throws CsiException;
}
