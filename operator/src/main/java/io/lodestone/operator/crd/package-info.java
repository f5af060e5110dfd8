/**
 * The custom resources. {@code CrdsTest} generates the definitions in {@code chart/crds} from these
 * classes, so their descriptions are what {@code kubectl explain} shows.
 *
 * <p>A spec is an immutable record; the API server has filled in its defaults. A status is mutable,
 * and confined to the reconciliation that got this copy of the resource.
 */
package io.lodestone.operator.crd;
