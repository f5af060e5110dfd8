package io.lodestone.ctl.command;

import com.google.protobuf.ByteString;
import io.lodestone.ctl.output.Presentation;

/**
 * How commands read keys and print results. The defaults are etcdctl's, which the shell changes for
 * people.
 */
public interface CommandStyle {
  CommandStyle ETCDCTL = new CommandStyle() {};

  /** The key that a typed one stands for. */
  default ByteString key(ByteString typed) {
    return typed;
  }

  default Presentation presentation(Invocation call) {
    return call.flags().isOn(GlobalFlags.HEX) ? Presentation.HEX : Presentation.RAW;
  }

  /**
   * Whether a person reads along: tables are preferred then, and no request waits without limit.
   */
  default boolean isForPeople() {
    return false;
  }
}
