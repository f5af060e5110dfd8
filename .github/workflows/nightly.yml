name: nightly
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  slow:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 360
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init # tests make namespaces and loop devices
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: ./check --slow
        env:
          LODESTONE_ALLOWED_SKIPS: .ci/allowed-skips

  etcd:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        etcd: [3.6.14, 3.7.1]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init # tests make namespaces and loop devices
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/official-etcd ${{ matrix.etcd }}

  aws:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init # tests make namespaces and loop devices
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/own-bucket
        env:
          LODESTONE_TEST_BUCKET: ${{ secrets.LODESTONE_TEST_BUCKET }}
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
