;; Bitmaps. Each function takes 64 bytes per round, so it may read and write up to 63 bytes behind `$length`, which is above 0.

;; Counts the set bits of at most 32 KiB. The bytes behind them must be zeros.
;; Four vectors are first added bit by bit into `$ones` and `$twos`, so that only their carry has to be counted (Harley and Seal).
(func (export "countBits") (param $at i32) (param $length i32) (result i32)
  (local $end i32) (local $ones v128) (local $twos v128) (local $odd v128) (local $first v128) (local $second v128)
  (local $fours v128) ;; eight counts of 16 bits
  (local.set $end (i32.add (local.get $at) (local.get $length)))
  (loop $round
    (local.set $odd (v128.xor (local.tee $first (v128.load (local.get $at))) (v128.load offset=16 (local.get $at))))
    (local.set $first (v128.bitselect (local.get $ones) (local.get $first) (local.get $odd)))
    (local.set $ones (v128.xor (local.get $ones) (local.get $odd)))

    (local.set $odd (v128.xor (local.tee $second (v128.load offset=32 (local.get $at))) (v128.load offset=48 (local.get $at))))
    (local.set $second (v128.bitselect (local.get $ones) (local.get $second) (local.get $odd)))
    (local.set $ones (v128.xor (local.get $ones) (local.get $odd)))

    (local.set $odd (v128.xor (local.get $first) (local.get $second)))
    (i16x8.extadd_pairwise_i8x16_u (i8x16.popcnt (v128.bitselect (local.get $twos) (local.get $first) (local.get $odd))))
    (local.set $fours (i16x8.add (local.get $fours)))
    (local.set $twos (v128.xor (local.get $twos) (local.get $odd)))

    (local.set $at (i32.add (local.get $at) (i32.const 64)))
    (br_if $round (i32.lt_u (local.get $at) (local.get $end))))
  (i8x16.add (i8x16.popcnt (local.get $ones)) (i8x16.shl (i8x16.popcnt (local.get $twos)) (i32.const 1)))
  (i16x8.extadd_pairwise_i8x16_u)
  (call $sumOfLanes (i16x8.add (i16x8.shl (local.get $fours) (i32.const 2)))))

;; Adds up eight lanes of 16 bits.
(func $sumOfLanes (param $lanes v128) (result i32)
  (local.set $lanes (i32x4.extadd_pairwise_i16x8_u (local.get $lanes)))
  (i32x4.extract_lane 0 (local.get $lanes))
  (i32.add (i32x4.extract_lane 1 (local.get $lanes)))
  (i32.add (i32x4.extract_lane 2 (local.get $lanes)))
  (i32.add (i32x4.extract_lane 3 (local.get $lanes))))

;; How many bytes are equal at the start of two ranges. The result may exceed `$length`.
(func (export "equalLength") (param $start i32) (param $other i32) (param $length i32) (result i32)
  (local $at i32)
  (local.set $at (local.get $start))
  (block $differs
    (loop $round
      (v128.xor (v128.load (local.get $at)) (v128.load (local.get $other)))
      (v128.or (v128.xor (v128.load offset=16 (local.get $at)) (v128.load offset=16 (local.get $other))))
      (v128.or (v128.xor (v128.load offset=32 (local.get $at)) (v128.load offset=32 (local.get $other))))
      (v128.or (v128.xor (v128.load offset=48 (local.get $at)) (v128.load offset=48 (local.get $other))))
      (br_if $differs (v128.any_true))
      (local.set $at (i32.add (local.get $at) (i32.const 64)))
      (local.set $other (i32.add (local.get $other) (i32.const 64)))
      (br_if $round (i32.lt_u (i32.sub (local.get $at) (local.get $start)) (local.get $length))))
    (return (local.get $length)))
  (loop $byte
    (if (i32.eq (i32.load8_u (local.get $at)) (i32.load8_u (local.get $other)))
      (then
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (local.set $other (i32.add (local.get $other) (i32.const 1)))
        (br $byte))))
  (i32.sub (local.get $at) (local.get $start)))

;; The next three functions combine the bytes at `$to` with those at `$from`, in place.

(func (export "AND") (param $to i32) (param $from i32) (param $length i32)
  (loop $round
    (v128.store (local.get $to) (v128.and (v128.load (local.get $to)) (v128.load (local.get $from))))
    (v128.store offset=16 (local.get $to) (v128.and (v128.load offset=16 (local.get $to)) (v128.load offset=16 (local.get $from))))
    (v128.store offset=32 (local.get $to) (v128.and (v128.load offset=32 (local.get $to)) (v128.load offset=32 (local.get $from))))
    (v128.store offset=48 (local.get $to) (v128.and (v128.load offset=48 (local.get $to)) (v128.load offset=48 (local.get $from))))
    (local.set $to (i32.add (local.get $to) (i32.const 64)))
    (local.set $from (i32.add (local.get $from) (i32.const 64)))
    (local.set $length (i32.sub (local.get $length) (i32.const 64)))
    (br_if $round (i32.gt_s (local.get $length) (i32.const 0)))))

(func (export "OR") (param $to i32) (param $from i32) (param $length i32)
  (loop $round
    (v128.store (local.get $to) (v128.or (v128.load (local.get $to)) (v128.load (local.get $from))))
    (v128.store offset=16 (local.get $to) (v128.or (v128.load offset=16 (local.get $to)) (v128.load offset=16 (local.get $from))))
    (v128.store offset=32 (local.get $to) (v128.or (v128.load offset=32 (local.get $to)) (v128.load offset=32 (local.get $from))))
    (v128.store offset=48 (local.get $to) (v128.or (v128.load offset=48 (local.get $to)) (v128.load offset=48 (local.get $from))))
    (local.set $to (i32.add (local.get $to) (i32.const 64)))
    (local.set $from (i32.add (local.get $from) (i32.const 64)))
    (local.set $length (i32.sub (local.get $length) (i32.const 64)))
    (br_if $round (i32.gt_s (local.get $length) (i32.const 0)))))

(func (export "XOR") (param $to i32) (param $from i32) (param $length i32)
  (loop $round
    (v128.store (local.get $to) (v128.xor (v128.load (local.get $to)) (v128.load (local.get $from))))
    (v128.store offset=16 (local.get $to) (v128.xor (v128.load offset=16 (local.get $to)) (v128.load offset=16 (local.get $from))))
    (v128.store offset=32 (local.get $to) (v128.xor (v128.load offset=32 (local.get $to)) (v128.load offset=32 (local.get $from))))
    (v128.store offset=48 (local.get $to) (v128.xor (v128.load offset=48 (local.get $to)) (v128.load offset=48 (local.get $from))))
    (local.set $to (i32.add (local.get $to) (i32.const 64)))
    (local.set $from (i32.add (local.get $from) (i32.const 64)))
    (local.set $length (i32.sub (local.get $length) (i32.const 64)))
    (br_if $round (i32.gt_s (local.get $length) (i32.const 0)))))
