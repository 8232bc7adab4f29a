package kontiki.node.kubelet.eviction;

import java.util.List;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;

/** Finds the persistent volumes that hold more than they request. */
public interface OvergrownVolumes {
  /** Returns those on the disk that a signal measures, and has that disk's volumes measured. */
  List<Overgrown> on(EvictionSignal signal);

  /** Returns whether volumes are being measured, so that they may hold more than reported. */
  boolean isCounting();

  /** Returns those that are filling a disk which only volumes use. No signal measures that disk. */
  List<Overgrown> fillingTheirOwnDisk();
}
