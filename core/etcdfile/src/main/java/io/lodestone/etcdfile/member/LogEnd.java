package io.lodestone.etcdfile.member;

import io.lodestone.etcdfile.wal.MemberLog;

/** The point up to which the Raft log of a stopped member is read. */
public enum LogEnd {
  /**
   * The entries that this member knew to be committed: never more than the cluster acknowledged.
   */
  COMMITTED {
    @Override
    long index(MemberLog log) {
      return log.commitIndex();
    }
  },
  /**
   * Every entry. This is right for the only member of a cluster, which commits them all at boot. It
   * is also right for the last disk of a lost cluster. There, the last entries may contain
   * acknowledged writes, but also writes that were never acknowledged or that another leader
   * replaced.
   */
  LAST_ENTRY {
    @Override
    long index(MemberLog log) {
      return log.lastIndex();
    }
  };

  abstract long index(MemberLog log);
}
