;; LZF. lzf.ts of @slotmesh/rdb describes the format and the choices of the compressor.
;; Bytes are copied and compared in whole vectors, so up to 32 bytes behind the input are read, and behind the output written.

;; Compresses `[$start, $end)` to `$out`. Returns the end of the output, or 0 if it does not fit before `$limit`.
;; The table at address 0 has the last position of three bytes by their hash, plus `$base`. Those of earlier strings are below `$start`.
(func (export "compress") (param $start i32) (param $end i32) (param $out i32) (param $limit i32) (param $base i32) (result i32)
  (local $at i32) (local $literals i32) (local $count i32) (local $triple i32) (local $entry i32) (local $there i32)
  (local $length i32) (local $most i32) (local $distance i32)
  (local.set $literals (local.tee $at (local.get $start)))
  (block $searched
    (loop $repetitions
      (local.set $triple (i32.or (i32.shl (i32.load8_u (local.get $at)) (i32.const 8)) (i32.load8_u offset=1 (local.get $at))))
      (local.set $at (i32.sub (local.get $at) (i32.const 1)))
      (loop $search
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (br_if $searched (i32.gt_u (i32.add (local.get $at) (i32.const 3)) (local.get $end)))
        (local.set $triple (i32.or (i32.shl (local.get $triple) (i32.const 8)) (i32.load8_u offset=2 (local.get $at))))
        (i32.sub (i32.shr_u (local.get $triple) (i32.const 8)) (i32.mul (local.get $triple) (i32.const 5)))
        (local.set $entry (i32.shl (i32.and (i32.const 0xffff)) (i32.const 2)))
        (local.set $there (i32.sub (i32.load (local.get $entry)) (local.get $base)))
        (i32.store (local.get $entry) (i32.add (local.get $at) (local.get $base)))
        (br_if $search (i32.lt_u (local.get $at) (local.get $literals)))
        ;; The bytes are compared first, because that branch is the easiest to predict. The mask keeps a stale position in memory.
        (local.set $distance (i32.sub (i32.sub (local.get $at) (local.get $there)) (i32.const 1)))
        (i32.load (i32.sub (i32.sub (local.get $at) (i32.const 1)) (i32.and (local.get $distance) (i32.const 8191))))
        (br_if $search (i32.and (i32.xor (i32.load (local.get $at))) (i32.const 0xffffff)))
        (br_if $search (i32.gt_u (local.get $distance) (i32.const 8191)))
        (br_if $search (i32.le_s (local.get $there) (local.get $start))))

      ;; The length of the repetition.
      (local.set $most (i32.sub (i32.sub (local.get $end) (local.get $at)) (i32.const 2)))
      (if (i32.gt_u (local.get $most) (i32.const 264))
        (then (local.set $most (i32.const 264)))
        (else
          (if (i32.lt_u (local.get $most) (i32.const 3)) (then (local.set $most (i32.const 3))))
          (if (i32.and (i32.gt_u (local.get $most) (i32.const 16)) (i32.lt_u (local.get $most) (i32.const 19)))
            (then (local.set $most (i32.const 19))))))
      (local.set $length (i32.const 0))
      (loop $compare
        (v128.load (i32.add (local.get $at) (local.get $length)))
        (i8x16.bitmask (i8x16.eq (v128.load (i32.add (local.get $there) (local.get $length)))))
        (local.set $count (i32.ctz (i32.xor (i32.const -1))))
        (if (i32.eq (local.get $count) (i32.const 16))
          (then (br_if $compare (i32.lt_u (local.tee $length (i32.add (local.get $length) (i32.const 16))) (local.get $most))))))
      (local.set $length (i32.add (local.get $length) (local.get $count)))
      (if (i32.gt_u (local.get $length) (local.get $most)) (then (local.set $length (local.get $most))))

      ;; The literals before it, and its reference.
      (if (i32.lt_u (local.get $literals) (local.get $at))
        (then (local.set $out (call $writeLiterals (local.get $literals) (local.get $at) (local.get $out)))))
      (if (i32.ge_u (i32.add (local.get $out) (i32.const 4)) (local.get $limit)) (then (return (i32.const 0))))
      (local.get $out)
      (if (result i32) (i32.lt_u (local.get $length) (i32.const 9))
        (then (i32.shl (i32.sub (local.get $length) (i32.const 2)) (i32.const 5)))
        (else
          (local.set $out (i32.add (local.get $out) (i32.const 1)))
          (i32.store8 (local.get $out) (i32.sub (local.get $length) (i32.const 9)))
          (i32.const 0xe0)))
      (i32.store8 (i32.or (i32.shr_u (local.get $distance) (i32.const 8))))
      (i32.store8 offset=1 (local.get $out) (local.get $distance))
      (local.set $out (i32.add (local.get $out) (i32.const 2)))

      ;; The search continues two bytes early, only to remember these positions.
      (local.set $literals (i32.add (local.get $at) (local.get $length)))
      (local.set $at (i32.sub (local.get $literals) (i32.const 2)))
      (br $repetitions)))

  (local.set $count (i32.sub (i32.sub (local.get $end) (local.get $literals)) (i32.const 2)))
  (if (i32.lt_s (local.get $count) (i32.const 0)) (then (local.set $count (i32.const 0))))
  (i32.add (local.get $out) (i32.add (local.get $count) (i32.shr_u (local.get $count) (i32.const 5))))
  (if (i32.gt_u (i32.add (i32.const 4)) (local.get $limit)) (then (return (i32.const 0))))
  (call $writeLiterals (local.get $literals) (local.get $end) (local.get $out)))

;; Writes `[$at, $end)` in runs, each with its control byte. Returns the end of the output.
(func $writeLiterals (param $at i32) (param $end i32) (param $out i32) (result i32)
  (local $count i32)
  (loop $runs
    (if (local.tee $count (i32.sub (local.get $end) (local.get $at)))
      (then
        (if (i32.gt_u (local.get $count) (i32.const 32)) (then (local.set $count (i32.const 32))))
        (i32.store8 (local.get $out) (i32.sub (local.get $count) (i32.const 1)))
        (v128.store offset=1 (local.get $out) (v128.load (local.get $at)))
        (v128.store offset=17 (local.get $out) (v128.load offset=16 (local.get $at)))
        (local.set $at (i32.add (local.get $at) (local.get $count)))
        (local.set $out (i32.add (i32.add (local.get $out) (local.get $count)) (i32.const 1)))
        (br $runs))))
  (local.get $out))

;; Unpacks `[$at, $end)` to `$out`, as the next part of the string `[$first, $limit)`. Returns the end of the output, or 0 for damage.
(func (export "unpack") (param $at i32) (param $end i32) (param $first i32) (param $out i32) (param $limit i32) (result i32)
  (local $control i32) (local $stop i32) (local $there i32) (local $distance i32)
  (block $damaged
    (loop $tokens
      (br_if $damaged (i32.gt_u (local.get $out) (local.get $limit)))
      (if (i32.ge_u (local.get $at) (local.get $end))
        (then
          (br_if $damaged (i32.gt_u (local.get $at) (local.get $end)))
          (return (local.get $out))))
      (local.set $control (i32.load8_u (local.get $at)))
      (if (i32.lt_u (local.get $control) (i32.const 32))
        (then
          (v128.store (local.get $out) (v128.load offset=1 (local.get $at)))
          (v128.store offset=16 (local.get $out) (v128.load offset=17 (local.get $at)))
          (local.set $at (i32.add (i32.add (local.get $at) (local.get $control)) (i32.const 2)))
          (local.set $out (i32.add (i32.add (local.get $out) (local.get $control)) (i32.const 1)))
          (br $tokens)))

      (local.set $stop (i32.add (i32.add (local.get $out) (i32.shr_u (local.get $control) (i32.const 5))) (i32.const 2)))
      (if (i32.ge_u (local.get $control) (i32.const 0xe0))
        (then
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (local.set $stop (i32.add (local.get $stop) (i32.load8_u (local.get $at))))))
      (i32.or (i32.shl (i32.and (local.get $control) (i32.const 0x1f)) (i32.const 8)) (i32.load8_u offset=1 (local.get $at)))
      (local.set $distance (i32.add (i32.const 1)))
      (local.set $at (i32.add (local.get $at) (i32.const 2)))
      (local.set $there (i32.sub (local.get $out) (local.get $distance)))
      (br_if $damaged (i32.lt_s (local.get $there) (local.get $first)))
      (br_if $damaged (i32.gt_u (local.get $stop) (local.get $limit)))
      (loop $copy
        (v128.store (local.get $out) (v128.load (local.get $there)))
        (if (i32.lt_u (local.get $distance) (i32.const 16))
          (then
            ;; Only the first `$distance` bytes were right. Now that pattern is there twice.
            (local.set $out (i32.add (local.get $out) (local.get $distance)))
            (local.set $distance (i32.shl (local.get $distance) (i32.const 1))))
          (else
            (local.set $out (i32.add (local.get $out) (i32.const 16)))
            (local.set $there (i32.add (local.get $there) (i32.const 16)))))
        (br_if $copy (i32.lt_u (local.get $out) (local.get $stop))))
      (local.set $out (local.get $stop))
      (br $tokens)))
  (i32.const 0))
