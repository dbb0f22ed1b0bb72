<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.054.001.04">
  <BkToCstmrDbtCdtNtfctn>
    <GrpHdr><MsgId>M-N-1</MsgId><CreDtTm>2027-02-10T12:00:00+01:00</CreDtTm></GrpHdr>
    <Ntfctn>
      <Id>N-1</Id><CreDtTm>2027-02-10T12:00:00+01:00</CreDtTm>
      <Acct><Id><IBAN>XX00TEST0000000099</IBAN></Id></Acct>
      <Ntry>
        <Amt Ccy="CHF">70.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><AcctSvcrRef>B2</AcctSvcrRef><BkTxCd/>
        <NtryDtls>
          <TxDtls><Amt Ccy="CHF">50.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><RmtInf><Ustrd>account 100230</Ustrd></RmtInf></TxDtls>
          <TxDtls><Amt Ccy="CHF">20.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><RmtInf><Ustrd>account 100248</Ustrd></RmtInf></TxDtls>
        </NtryDtls>
      </Ntry>
    </Ntfctn>
  </BkToCstmrDbtCdtNtfctn>
</Document>
