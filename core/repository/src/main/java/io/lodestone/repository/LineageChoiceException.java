package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;

/** Reports that several lineages fit what a person has asked for, who has to name one. */
public final class LineageChoiceException extends LodestoneException {

  private static final long serialVersionUID = 1L;

  public LineageChoiceException(String message, String hint) {
    super(message, hint);
    remediedBy(RepositoryRemedy.NAME_LINEAGE);
  }
}
