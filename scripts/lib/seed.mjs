/** The seed of all random samples in a run of tests. */
export const SEED = Number(process.env.SLOTMESH_TEST_SEED || 1);

if (!Number.isSafeInteger(SEED)) throw new Error('SLOTMESH_TEST_SEED must be a whole number');
