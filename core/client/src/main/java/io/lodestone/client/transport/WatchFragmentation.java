package io.lodestone.client.transport;

/** Whether a watch gets large revisions in fragments or in one response. */
public enum WatchFragmentation {
  /**
   * In fragments of 2 MiB at most. A member of stock etcd makes them in a time that grows with the
   * square of the number of events: for 80,000 deletions it takes a minute, in which it sends
   * nothing.
   */
  FRAGMENTS,

  /**
   * Each revision in one response, which has to fit into memory; a Lodestone store still sends
   * fragments.
   */
  WHOLE
}
