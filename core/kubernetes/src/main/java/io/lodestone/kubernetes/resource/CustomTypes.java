package io.lodestone.kubernetes.resource;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Finds the custom resources that a cluster has defined. */
public interface CustomTypes {
  /** The type whose definition has this name, such as {@code widgets.example.com}. */
  Optional<ResourceType> named(String qualifiedName) throws IOException;

  /** All types, which costs more than asking for one. */
  List<ResourceType> all() throws IOException;
}
